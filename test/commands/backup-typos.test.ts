import test from "ava";
import { skein } from "../cli/run-in-process.ts";

test("backup: on a terminal, a mistyped subcommand does not become a state file", async (t) => {
  for (const word of ["rnu", "enabel", "now"]) {
    t.regex((await skein(["backup", word], { columns: 80 })).stderr, /is not a command/);
    t.regex((await skein(["backup", word])).stderr, /no passphrase/);
  }
  for (const file of ["./now", "state", "run1"])
    t.regex((await skein(["backup", file], { columns: 80 })).stderr, /no passphrase/);
});
