// Added to a copy of franz-go's tests, so that their clients authenticate with a credential.
package kgo

import (
	"os"

	"github.com/twmb/franz-go/pkg/sasl/plain"
)

func felixSASL() Opt {
	auth := plain.Auth{User: os.Getenv("KAFKA_USER"), Pass: os.Getenv("KAFKA_PASSWORD")}
	return SASL(auth.AsMechanism())
}
