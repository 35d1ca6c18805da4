"""The set-ups of the benchmark "width" in which an application extends its server, for example with a guard."""
import base64
import json
import subprocess
import tempfile
import time
from contextlib import ExitStack, closing

from common import ETCD, TARGET, output
from pairs import ONE_ETCD, Served, Start, application, served
from single import EXPOSE, Application, Server, with_flags


def key_pair(stack: ExitStack) -> tuple[str, str]:
    """Returns the files of a new private RSA key and of its public key."""
    directory = stack.enter_context(tempfile.TemporaryDirectory(prefix='compare-', dir=TARGET))
    private, public = f'{directory}/jwt.key', f'{directory}/jwt.pub'
    output(['openssl', 'genrsa', '-out', private, '2048'])
    output(['openssl', 'pkey', '-in', private, '-pubout', '-out', public])
    return private, public


def encoded(part: bytes) -> str:
    return base64.urlsafe_b64encode(part).decode().rstrip('=')


def signed_token(private_key: str) -> str:
    """Returns a JSON Web Token that is valid for an hour."""
    parts = {'alg': 'RS256'}, {'sub': 'user', 'exp': int(time.time()) + 3600}
    content = '.'.join(encoded(json.dumps(part).encode()) for part in parts)
    signature = subprocess.run(['openssl', 'dgst', '-sha256', '-sign', private_key], input=content.encode(),
                               capture_output=True, check=True).stdout
    return f'{content}.{encoded(signature)}'


def secured_application(stack: ExitStack, *arguments: str) -> Served:
    private, public = key_pair(stack)
    server = stack.enter_context(closing(Application(
        '--kv.server.auth.enabled=false',
        f'--spring.security.oauth2.resourceserver.jwt.public-key-location=file:{public}', *arguments,
        main='SecuredApplication', libraries='security')))
    server.await_ready()
    return served(server.address, server.process, token=signed_token(private))


def rechecking_application(stack: ExitStack) -> Served:
    """Asks Spring Security and a guard about each open stream twice a second, so that every run sees it."""
    return secured_application(stack, '--spring.profiles.active=guard', '--kv.server.auth.recheck-interval=500ms')


def secured_etcd(stack: ExitStack) -> Served:
    """etcd verifies a token of the same kind for each call."""
    private, public = key_pair(stack)
    tokens = f'--auth-token=jwt,priv-key={private},pub-key={public},sign-method=RS256,ttl=1h'
    server = stack.enter_context(closing(Server('etcd', lambda own: [*with_flags(ETCD)(own), tokens], None)))
    server.await_ready()
    server.enable_auth()
    token = server.post('auth/authenticate', name='user', password='user')['token']
    return served(server.address, server.process, token=token)


def with_bean(profile: str, *arguments: str) -> Start:
    return application(f'--spring.profiles.active={profile}', *arguments)


AUTHENTICATOR = ['--spring.profiles.active=authenticator', '--kv.server.auth.enabled=true',
                 '--kv.server.auth.users.root.password=root', '--kv.server.auth.users.agent.roles=root']

# The name, the peer, the method of Rows, and the starts of both sides.
EXTENSION_PAIRS: list[tuple[str, str, str, Start, Start]] = [
    ('A guard that does not block', 'etcd', 'guarded', with_bean('non-blocking-guard'), ONE_ETCD),
    ('Tracing', 'etcd', 'small_get', application(libraries='tracing'), ONE_ETCD),
    ("Tracing on Spring's server", 'etcd', 'gets', application(EXPOSE, libraries='tracing'), ONE_ETCD),
    ('An interceptor', 'etcd', 'intercepted', with_bean('interceptor'), ONE_ETCD),
    ('No extension', 'etcd', 'small_calls', application(), ONE_ETCD),
    ('A guard that may block', 'etcd', 'small_calls', with_bean('guard'), ONE_ETCD),
    ('An authenticator and tracing', 'etcd', 'small_calls', application(*AUTHENTICATOR, libraries='tracing'), ONE_ETCD),
    ('Spring Security with a JWT', 'etcd with a JWT', 'secured', secured_application, secured_etcd),
    ("A global interceptor on Spring's server", 'etcd', 'small_calls', with_bean('interceptor', EXPOSE), ONE_ETCD),
    ('Repeated checks', 'etcd with a JWT', 'rechecked', rechecking_application, secured_etcd),
    ('A prefix quota', 'etcd', 'small_put', application('--kv.server.store.prefix-quotas[load/]=1GB'), ONE_ETCD),
    ("The leader's listener", 'etcd', 'small_put',
     application('--kv.server.mode=standalone', main='ListeningApplication'), ONE_ETCD)]
