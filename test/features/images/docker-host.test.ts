import test from "ava";
import { connect } from "../../../src/cli/client/connect.ts";
import { withDockerHost } from "../../../src/features/images/cli/docker-cli.ts";
import { inProcessCli } from "../../cli/run-in-process.ts";

test("withDockerHost: a plain TCP address is passed on, and SSH is relayed", async (t) => {
  const addressFor = async (host: string): Promise<string> =>
    withDockerHost({ client: await connect({ host }, inProcessCli({})) }, (each) =>
      Promise.resolve(each),
    );

  t.is(await addressFor("tcp://127.0.0.1:2375"), "tcp://127.0.0.1:2375");
  t.regex(await addressFor("ssh://m1"), /^unix:.*docker\.sock$/);
});
