// ava loads this module before each test file. Only test/compat gets the wrappers of
// compat/README.md: all other tests call the functions that the programs ship.
import test from "ava";

if (/\/build\/(test\/compat\/|test-groups\/.*compat\b)/.test(test.meta.file)) {
  Reflect.deleteProperty(process.env, "SKEIN_SKIP_WRAPPERS");
} else {
  process.env["SKEIN_SKIP_WRAPPERS"] = "1";
}
