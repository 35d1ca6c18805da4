// Package tests names what etcd's own tests need, so that they can be built from the published module.
package tests

import (
	_ "go.etcd.io/etcd/tests/v3/framework"
	_ "go.etcd.io/etcd/tests/v3/robustness/report"
)
