import test from "ava";
import { InvariantError } from "../../../src/base/assert.ts";
import type { CommandContext } from "../../../src/cli/command.ts";
import { HostShell } from "../../../src/features/hosts/cli/host-shell.ts";

test("HostShell: a script with a single quote or a backslash never starts", async (t) => {
  // Without the assertion, the invalid login fails with another error.
  const shell = new HostShell({} as CommandContext, "a", "no/login", []);

  for (const script of ["echo 'a'", "echo \\a"])
    await t.throwsAsync(shell.run("a test", script), { instanceOf: InvariantError });
});
