"""Two Patroni nodes elect a leader. The output must be the same as with etcd."""
import logging
import sys
from urllib.parse import urlparse

from patroni.dcs import get_dcs

# Each compare that fails restarts the watch, which is logged as an error.
logging.disable()


def node(name):
    return get_dcs({'scope': 'orders', 'name': name, 'ttl': 30, 'loop_wait': 10, 'retry_timeout': 30,
                    'etcd3': {'host': '127.0.0.1', 'port': int(sys.argv[1])}})


def changed(dcs, condition):
    """Waits for the watch to deliver a state."""
    while not condition(dcs.get_cluster()):
        assert dcs.watch(None, 30), 'the watch has delivered nothing'
    return dcs.get_cluster()


a, b = node('a'), node('b')
# From now on, Patroni only uses the URLs that the server advertises.
urls = [urlparse(url) for url in a._client.machines_cache]
print('advertised', len(urls), [url.hostname for url in urls if url.hostname in ('0.0.0.0', '::')])

print('initialize', bool(a.initialize(sysid='7')), bool(b.initialize(sysid='8')))
print('member', a.touch_member({'role': 'primary'}), b.touch_member({'role': 'replica'}))
print('leader', bool(a.attempt_to_acquire_leader()), bool(b.attempt_to_acquire_leader()))
cluster = changed(b, lambda state: state.leader and state.leader.data)
print('cluster', cluster.initialize, cluster.leader.name, sorted((m.name, m.data['role']) for m in cluster.members))
print('kept', a.update_leader(cluster, 100), changed(b, lambda state: state.status.last_lsn == 100).status.last_lsn)

print('configured', a.set_config_value('{"ttl":30}'), a.set_config_value('{}', '1'))
print('released', a.delete_leader(a.get_cluster().leader))
print('followed', changed(b, lambda state: state.is_unlocked()).leader, bool(b.attempt_to_acquire_leader()))
print('leader', changed(a, lambda state: state.leader and state.leader.name == 'b').leader.name)
print('deleted', bool(b.delete_cluster()))
