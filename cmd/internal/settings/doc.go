// Package settings fills the settings struct of a binary. A value comes from the first of these
// that has it: a flag, the environment, a YAML file, the default.
//
// The defaults are the values of the struct when New is called. Tags declare the settings:
//
//	type options struct {
//		GRPCAddr string           `key:"grpc_addr" usage:"address to serve gRPC on"`
//		Regions  map[string]int64 `key:"regions" usage:"initial regions with their weights"`
//		Token    string           `key:"token" secret:"true" usage:"operator token"`
//		Redis    string           `key:"redis" secret:"url" usage:"URL of the region's Redis"`
//		Log      logging.Options  // structs are flattened
//	}
//
// The key grpc_addr has the environment variable QUORATE_GRPC_ADDR and the flag --grpc-addr.
// Types are string, bool, int, int64, float64, time.Duration, []string and map[string]int64. An empty
// environment variable counts as not set, because compose files and charts often have such
// variables. An empty flag counts as set.
//
// Environment variables of another program can set settings, too: see Translate. They are used
// only if the setting has no other value than its default.
//
// A secret has no flag and is never shown. For the secret key there is also the setting
// key_file, the path of a file with the secret. secret:"url" is for URLs that can have a
// password: they have a flag, and only the password is hidden.
//
// A setting that no longer exists can be made an error wherever it is set: see Refuse.
//
// Unknown keys, repeated keys, wrong types and missing values are errors with file, line and
// column. Load reports all of them at once.
package settings
