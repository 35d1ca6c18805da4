// Uses a server with the client etcd3 for Node. The output must be the same as with etcd.
const { Etcd3 } = require(process.argv[3]);

async function session(etcd) {
  await etcd.put('a').value('1');
  console.log('value', await etcd.get('a').string());

  const watch = await etcd.watch().prefix('w/').create();
  const events = [];
  const last = new Promise((resolve) => {
    watch.on('put', (kv) => events.push(`${kv.key}=${kv.value}`));
    watch.on('delete', (kv) => resolve(events.push(`deleted ${kv.key}`)));
  });
  for (let i = 0; i < 20; i++) {
    await etcd.put(`w/${i}`).value(i);
  }
  await etcd.delete().key('w/3');
  await last;
  await watch.cancel();
  console.log('events', events);
  console.log('keys', await etcd.getAll().prefix('w/').keys());

  const txn = await etcd.if('a', 'Value', '==', '1').then(etcd.put('a').value('2')).else(etcd.get('a')).commit();
  console.log('txn', txn.succeeded, txn.responses.length, await etcd.get('a').string());

  const lease = etcd.lease(60);
  await lease.put('leased').value('x');
  console.log('leased', await etcd.get('leased').string());
  await lease.revoke();
  console.log('revoked', await etcd.get('leased').string());

  const lock = await etcd.lock('door').acquire();
  await etcd.lock('door').acquire().catch((error) => console.log('locked', error.name, error.message));
  await lock.release();

  const campaign = etcd.election('election', 60).campaign('me');
  await new Promise((resolve) => campaign.on('elected', resolve));
  console.log('leader', await etcd.election('election').leader());
  await campaign.resign();

  const role = await etcd.role('reader').create();
  const user = await etcd.user('alice').create('secret');
  await user.addRole(role);
  console.log('roles', (await user.roles()).map((granted) => granted.name));
  await user.delete();
  await role.delete();
  await role.delete().catch((error) => console.log('refused', error.message));
}

const etcd = new Etcd3({ hosts: `http://127.0.0.1:${process.argv[2]}` });
session(etcd).finally(() => etcd.close());
