// Package stdio reserves standard output for messages. Every package of the solution imports it, so that whatever they
// print goes to standard error, even during their initialisation.
package stdio

import "os"

// Messages is the real standard output.
var Messages = os.Stdout

func init() {
	os.Stdout = os.Stderr
}
