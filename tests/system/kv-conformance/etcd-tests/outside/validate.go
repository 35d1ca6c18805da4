package outside

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"go.uber.org/zap"

	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
)

// Validate runs etcd's validators. They accept an empty history, and skip checks without a log. So a history only
// passes if they reject it with a log that was tampered with.
func Validate(lg *zap.Logger, config validate.Config, reports []report.ClientReport, persisted []model.EtcdRequest,
	timeout time.Duration,
) validate.RobustnessResult {
	result := validate.ValidateAndReturnVisualize(lg, config, reports, persisted, timeout)
	if result.Error() != nil {
		return result
	}
	control := validate.ValidateAndReturnVisualize(zap.NewNop(), config, reports, withOtherLastValue(persisted), timeout)
	if control.Watch.Status != validate.Failure {
		result.Assumptions = validate.ResultFromError(errors.New("the validators have not noticed a false log"))
		return result
	}
	operations, events := 0, 0
	for _, client := range reports {
		for _, operation := range client.KeyValue {
			if operation.Output.(model.MaybeEtcdResponse).Error == "" {
				operations++
			}
		}
		events += client.WatchEventCount()
	}
	fmt.Printf("Validated: %d operations, %d watch events, %d logged requests\n", operations, events, len(persisted))
	return result
}

// withOtherLastValue changes the put with which each test ends, and for which its watchers wait.
func withOtherLastValue(persisted []model.EtcdRequest) []model.EtcdRequest {
	changed := slices.Clone(persisted)
	for i, request := range changed {
		if request.Txn != nil && len(request.Txn.OperationsOnSuccess) == 1 {
			if put := request.Txn.OperationsOnSuccess[0]; put.Put.Key == "tombstone" {
				put.Put.Value = model.ToValueOrHash("false")
				changed[i].Txn = &model.TxnRequest{OperationsOnSuccess: []model.EtcdOperation{put}}
			}
		}
	}
	return changed
}
