package relay

import (
	"fmt"
	"path/filepath"
	"slices"
)

// The contract's files, in its folder.
const (
	LimitsFile   = "notifyd.env"
	TopologyFile = "topology.env"
	TenantsFile  = "tenants.env"
)

// The contract's keys.
const (
	KeyUnackedLimit = "NOTIFYD_TENANT_UNACKED_LIMIT"
	KeyMaxBytes     = "NOTIFYD_QUEUE_MAX_BYTES"
	KeySizeBytes    = "NOTIFYD_QUEUE_SIZE_BYTES"
	KeyPrefixes     = "NOTIFYD_REQUIRED_FIELD_PREFIXES"
	KeyCoreVersion  = "NOTIFYD_REQUIRED_CORE_VERSION"
	KeyProducer     = "NOTIFYD_PRODUCER"
	KeyQueueURLIn   = "NOTIFYD_QUEUE_URL_IN"
	KeySinkURLIn    = "NOTIFYD_SINK_URL_IN"
	KeyTenants      = "NOTIFYD_TENANTS"
)

// Contract holds the settings from the three files. None has a default.
type Contract struct {
	// UnackedLimit is the maximum number of unacked items per tenant.
	UnackedLimit int64
	// QueueMaxBytes is the requested capacity. QueueSizeBytes is the effective capacity, which the relay uses.
	QueueMaxBytes  int64
	QueueSizeBytes int64
	// FieldPrefixes lists the required fields: an event needs one with each prefix.
	FieldPrefixes []string
	// CoreVersion is the producer version that events must have.
	CoreVersion string
	Producer    string
	// QueueURLIn and SinkURLIn name the environment variables that hold the two addresses.
	QueueURLIn string
	SinkURLIn  string
	Tenants    []string
}

// ContractError reports an invalid contract. Key is empty if the error concerns the whole file.
type ContractError struct {
	File   string
	Key    string
	Reason string
}

// Error is one line that names the file and the key.
func (e *ContractError) Error() string {
	if e.Key == "" {
		return fmt.Sprintf("contract %s: %s", e.File, e.Reason)
	}
	return fmt.Sprintf("contract %s: %s: %s", e.File, e.Key, e.Reason)
}

// LoadContract reads the contract in a folder. Every error is a ContractError.
func LoadContract(folder string) (*Contract, error) {
	limits, err := readSettings(filepath.Join(folder, LimitsFile),
		KeyUnackedLimit, KeyMaxBytes, KeySizeBytes, KeyPrefixes, KeyCoreVersion)
	if err != nil {
		return nil, err
	}
	topology, err := readSettings(filepath.Join(folder, TopologyFile),
		KeyProducer, KeyQueueURLIn, KeySinkURLIn)
	if err != nil {
		return nil, err
	}
	tenants, err := readSettings(filepath.Join(folder, TenantsFile), KeyTenants)
	if err != nil {
		return nil, err
	}
	contract := &Contract{
		CoreVersion: limits.values[KeyCoreVersion], Producer: topology.values[KeyProducer],
		QueueURLIn: topology.values[KeyQueueURLIn], SinkURLIn: topology.values[KeySinkURLIn],
	}
	if err := contract.fill(limits, tenants); err != nil {
		return nil, err
	}
	return contract, nil
}

func (c *Contract) fill(limits, tenants *settings) (err error) {
	for _, number := range []struct {
		key   string
		value *int64
	}{
		{KeyUnackedLimit, &c.UnackedLimit},
		{KeyMaxBytes, &c.QueueMaxBytes},
		{KeySizeBytes, &c.QueueSizeBytes},
	} {
		if *number.value, err = limits.positive(number.key); err != nil {
			return err
		}
	}
	if c.QueueMaxBytes > c.QueueSizeBytes {
		return limits.wrong(KeyMaxBytes, fmt.Sprintf(
			"%d bytes asked for are more than the %d of %s: the contract contradicts itself",
			c.QueueMaxBytes, c.QueueSizeBytes, KeySizeBytes))
	}
	if c.FieldPrefixes, err = limits.list(KeyPrefixes); err != nil {
		return err
	}
	c.Tenants, err = tenants.list(KeyTenants)
	return err
}

func (c *Contract) knows(tenant string) bool { return slices.Contains(c.Tenants, tenant) }
