// Command linearizable validates a history with the model and the checker of etcd's robustness tests. The argument is a
// directory with client reports. It exits with status 1 and writes the reason if the history is invalid.
package main

import (
	"fmt"
	"os"
	"time"

	"go.uber.org/zap"

	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
)

const timeout = 2 * time.Minute

func main() {
	reports, err := report.LoadClientReports(os.Args[1])
	if err == nil {
		lg := zap.Must(zap.NewDevelopment())
		result := validate.ValidateAndReturnVisualize(lg, validate.Config{}, reports, persisted(reports), timeout)
		err = result.Error()
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// persisted returns a transaction for each revision, from the watch of all keys.
func persisted(reports []report.ClientReport) (requests []model.EtcdRequest) {
	for _, r := range reports {
		for _, watch := range r.Watch {
			for _, response := range watch.Responses {
				txn := &model.TxnRequest{}
				for _, event := range response.Events {
					operation := model.EtcdOperation{Type: event.Type}
					if event.Type == model.PutOperation {
						operation.Put = model.PutOptions{Key: event.Key, Value: event.Value}
					} else {
						operation.Delete = model.DeleteOptions{Key: event.Key}
					}
					txn.OperationsOnSuccess = append(txn.OperationsOnSuccess, operation)
				}
				requests = append(requests, model.EtcdRequest{Type: model.Txn, Txn: txn})
			}
		}
	}
	return requests
}
