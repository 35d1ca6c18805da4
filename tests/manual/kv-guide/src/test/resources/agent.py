"""An agent of the guide "Building a control plane", with the client aetcd.

Arguments: PORT API_KEY TENANT NAME ELECTION
"""
import asyncio
import sys

import aetcd
from aetcd import rpc

TTL_SECONDS = 15


async def renew(etcd: aetcd.Client, lease: int) -> None:
    """Uses one stream. Lease.refresh() would be a new call each time, which needs the check to work."""
    stream = etcd.leasestub.LeaseKeepAlive(metadata=etcd.metadata)
    try:
        while True:
            await stream.write(rpc.LeaseKeepAliveRequest(ID=lease))
            if (await stream.read()).TTL <= 0:
                break
            await asyncio.sleep(TTL_SECONDS / 3)
    finally:
        print('> lease lost', flush=True)


async def follow(watch: aetcd.Watch) -> None:
    try:
        async for event in watch:
            print('> config', event.kv.value.decode(), flush=True)
    finally:
        print('> watch interrupted', flush=True)


async def main(port: str, api_key: str, tenant: str, name: str, election: str) -> None:
    etcd = aetcd.Client(host='127.0.0.1', port=int(port))
    etcd.metadata = (('x-api-key', api_key),)
    async with etcd:
        lease = await etcd.lease(TTL_SECONDS)
        renewals = asyncio.create_task(renew(etcd, lease.id))
        await etcd.put(f'agents/{tenant}/{name}'.encode(), b'up', lease)

        key = f'tenants/{tenant}/config'.encode()
        current = await etcd.get(key)
        print('> config', current.value.decode(), flush=True)
        watch = await etcd.watch(key, start_revision=current.header.revision + 1)

        # aetcd has no elections, so this writes the key of a candidate. The oldest key leads.
        candidates = f'tenants/{tenant}/elections/{election}/'.encode()
        await etcd.put(candidates + b'%x' % lease.id, name.encode(), lease)
        if (await etcd.get_prefix(candidates, sort_order='ascend', sort_target='create'))[0].lease == lease.id:
            print('> leader', flush=True)
        await asyncio.gather(renewals, follow(watch), return_exceptions=True)


asyncio.run(main(*sys.argv[1:]))
