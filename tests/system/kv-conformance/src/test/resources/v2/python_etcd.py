"""Runs the integration tests of python-etcd, unchanged. The arguments are the command of the server.

Their helpers are replaced, which wait for fixed times, use flags of etcd 2, and sign certificates with SHA-1.
"""
import atexit
import multiprocessing
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from types import SimpleNamespace

sys.modules['OpenSSL'] = SimpleNamespace(crypto=None)
sys.modules['nose.tools'] = SimpleNamespace(nottest=lambda test: test)
unittest.TestCase.assertEquals = unittest.TestCase.assertEqual
# The tests of watches run local functions in other processes.
multiprocessing.set_start_method('fork')

from etcd.tests.integration import helpers, test_simple, test_ssl


class Cluster(helpers.EtcdProcessHelper):

    def run(self, number=1, proc_args=()):
        directory = Path(tempfile.mkdtemp(dir=self.base_directory))
        peers = [f'http://127.0.0.1:{self.internal_port_range_start + slot}' for slot in range(number)]
        flags = [flag.replace('-ca-file', '--trusted-ca-file') for flag in proc_args]
        flags += ['--enable-v2', '--initial-cluster=' + ','.join(f'm{slot}={peer}' for slot, peer in enumerate(peers))]
        for slot, peer in enumerate(peers):
            url = f'{self.schema}127.0.0.1:{self.port_range_start + slot}'
            with open(directory / f'{slot}.log', 'w') as log:
                self.processes[slot] = subprocess.Popen(
                    [*sys.argv[1:], *flags, f'--name=m{slot}', f'--listen-client-urls={url}',
                     f'--advertise-client-urls={url}', f'--listen-peer-urls={peer}',
                     f'--initial-advertise-peer-urls={peer}'], cwd=directory, stderr=log)
            atexit.register(self.processes[slot].kill)
        for slot, process in self.processes.items():
            while 'ready to serve client requests' not in (log := (directory / f'{slot}.log').read_text()):
                assert process.poll() is None, log
                time.sleep(0.05)

    def kill_one(self, slot):
        # The tests expect that the others have the last write afterwards.
        for port in range(self.port_range_start, self.port_range_start + 3 * (len(self.processes) == 3)):
            subprocess.run(['curl', f'http://127.0.0.1:{port}/v2/keys?quorum=true'], capture_output=True)
        self.processes[slot].kill()
        self.processes.pop(slot).wait()


def certificate(path, key, name, *options):
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
                    '-out', path, '-keyout', key, '-subj', f'/CN={name}', *options], check=True, capture_output=True)
    return path, key


helpers.EtcdProcessHelper = Cluster
helpers.TestingCA = SimpleNamespace(
    create_test_ca_certificate=lambda path, key, name='CA': certificate(
        path, key, name, '-addext', 'keyUsage=keyCertSign'),
    create_test_certificate=lambda ca, ca_key, path, key, name='client': certificate(
        path, key, name, '-CA', ca, '-CAkey', ca_key, '-addext', 'subjectAltName=IP:127.0.0.1',
        '-addext', 'basicConstraints=CA:FALSE'))
# Its authors have disabled it: it expects that an unknown certificate is accepted.
del test_ssl.TestEncryptedAccess.test_get_set_unauthenticated_missing_ca
tests = unittest.TestSuite(map(unittest.defaultTestLoader.loadTestsFromModule, [test_simple, test_ssl]))
sys.exit(not unittest.TextTestRunner(sys.stdout, verbosity=2).run(tests).wasSuccessful())
