package tester

import "fmt"

// Annotate writes a note for the course's timeline to the log instead.
func Annotate(tag, summary, details string) {
	fmt.Printf("%s: %s %s\n", tag, summary, details)
}
