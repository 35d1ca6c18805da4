"""Uses a server with the client aetcd. The output must be the same as with etcd."""
import asyncio
import sys

import aetcd


async def session(etcd):
    await etcd.put(b'a', b'1')
    replaced = await etcd.put(b'a', b'2', prev_kv=True)
    print('value', replaced.prev_kv.value, (await etcd.get(b'a')).value, await etcd.get(b'b'))

    watch = await etcd.watch_prefix(b'w/', prev_kv=True)
    for i in range(20):
        await etcd.put(b'w/%d' % i, b'%d' % i)
    await etcd.delete(b'w/3')
    async for event in watch:
        print(event.kind, event.kv.key, event.kv.value, event.kv.mod_revision, event.prev_kv)
        if event.kind == 'DELETE':
            await watch.cancel()
    print('newest', [kv.key for kv in await etcd.get_prefix(b'w/', sort_order='descend', sort_target='mod')])

    txn = etcd.transactions
    for value in b'2', b'3':
        succeeded, responses = await etcd.transaction(
            compare=[txn.value(b'a') == value, txn.version(b'a') > 1],
            success=[txn.put(b'a', b'4'), txn.get(b'a')], failure=[txn.get(b'w/0')])
        print('txn', succeeded, responses[-1][0][0])

    lease = await etcd.lease(60)
    await etcd.put(b'leased', b'x', lease)
    print('lease', await lease.keys(), (await lease.refresh()).TTL, await lease.granted_ttl())
    await lease.revoke()
    print('revoked', await etcd.get(b'leased'))
    try:
        await lease.revoke()
    except aetcd.ClientError as error:
        print('refused', repr(error))

    async with etcd.lock(b'door') as lock:
        print('locked', await lock.is_acquired())
    print('released', await lock.is_acquired())

    await etcd.compact(5)
    try:
        async for event in await etcd.watch(b'a', start_revision=1):
            print('unexpected', event)
    except aetcd.RevisionCompactedError as error:
        print('compacted', error.compacted_revision)


async def main():
    async with aetcd.Client(port=int(sys.argv[1]), host='127.0.0.1') as etcd:
        await session(etcd)


asyncio.run(main())
