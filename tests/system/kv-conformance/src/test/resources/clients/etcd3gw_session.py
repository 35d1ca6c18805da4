"""Uses a server with OpenStack's client. The output must be the same as with etcd."""
import sys

import etcd3gw

etcd = etcd3gw.Etcd3Client(host='127.0.0.1', port=int(sys.argv[1]), api_path='/v3/')

# Few, since this version of the package fails if a response of etcd has more than 2 KB.
for i in range(10):
    etcd.put('watched', str(i))
events, cancel = etcd.watch('watched', start_revision=1)
for _ in range(10):
    event = next(events)
    print('event', event['kv']['value'], event['kv']['version'])
etcd.put('watched', 'later')
print('event', next(events)['kv']['value'])
etcd.delete('watched')
print('event', next(events)['type'])
cancel()

print('created', etcd.create('a=b', '<&>'), etcd.create('a=b', 'x'))
print('replaced', etcd.replace('a=b', '<&>', 'new'), etcd.replace('a=b', '<&>', 'x'))
print('prefix', [value for value, _ in etcd.get_prefix('a')])
with etcd.lock('door', ttl=60) as lock:
    print('locked', lock.is_acquired(), etcd.lock('door', ttl=60).acquire())
    print('refreshed', lock.refresh())
print('released', etcd.lock('door', ttl=60).acquire())
lease = etcd.lease(ttl=60)
etcd.put('leased', 'x', lease)
print('lease', lease.keys(), lease.revoke(), etcd.get('leased'))
