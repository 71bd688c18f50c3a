import test from "ava";
import { contextHost } from "../../../src/features/hosts/cli/cluster-context.ts";

const HOST = "ssh://root@a:2222";

function hostWith(stdout: string | undefined): Promise<string> {
  return contextHost(
    {
      runProgram: () =>
        stdout === undefined
          ? Promise.reject(new Error("not found"))
          : Promise.resolve({ exitCode: 0, stdout, stderr: "" }),
    },
    HOST,
  );
}

test("node add: the context names Skein's socket, unless docker would reject it", async (t) => {
  t.is(await hostWith("Docker version 24.0.0"), `${HOST}/run/skein/skein.sock`);
  t.is(await hostWith(undefined), `${HOST}/run/skein/skein.sock`);
  t.is(await hostWith("Docker version 20.10.24+dfsg1, build 297e128"), HOST);
});
