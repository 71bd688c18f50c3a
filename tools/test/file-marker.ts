// A group imports this module before each of its files, with the file's path as the query. The
// placeholder tells the report which file declares the tests that follow.
import test from "ava";

test.todo(new URL(import.meta.url).search.slice(1));
