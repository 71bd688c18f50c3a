import test from "ava";
import { EngineClient } from "../../../src/cli/client/client.ts";
import type { CommandContext } from "../../../src/cli/command.ts";
import { awaitServices } from "../../../src/features/backups/cli/await-services.ts";
import { node, service, task } from "../../cli/cluster.ts";
import { RecordedDaemon } from "../../cli/recorded-daemon.ts";
import { InstantClock, inProcessCli } from "../../cli/run-in-process.ts";

const REASON = "volume shop_data is on new";
const LABELLED = { Role: "manager", Availability: "active", Labels: { db: "true" } };
const DATABASE = service(
  { Name: "shop_db", TaskTemplate: { Placement: { Constraints: ["node.labels.db==true"] } } },
  { ServiceStatus: { RunningTasks: 0, DesiredTasks: 1, CompletedTasks: 0 } },
);

for (const [State, result, message, waits] of [
  ["down", "fails at once", RegExp(`^shop_db cannot start: .*db==true\n  ${REASON}\n`), false],
  ["ready", "is waited for", /^Waited .* shop_db runs 0 of 1 tasks/, true],
] as const) {
  test(`awaitServices: a service whose only node is ${State} ${result}`, async (t) => {
    await using daemon = await new RecordedDaemon({
      "GET /nodes": { json: [node("new"), node("old", { Spec: LABELLED, Status: { State } })] },
      "GET /services": { json: [DATABASE] },
      "GET /tasks": { json: [task(1, "pending", { Status: { State: "pending", Err: REASON } })] },
    }).listen();
    const clock = new InstantClock();
    const cli = inProcessCli({ clock });
    const path = daemon.host.replace("unix://", "");
    const client = new EngineClient({ kind: "unix", path, text: daemon.host }, cli.interrupt);
    t.teardown(() => client.close());
    const context: CommandContext = { ...cli, client, program: "skein" };

    await t.throwsAsync(awaitServices(context), { message });

    t.is(clock.elapsedMs > 0, waits);
  });
}
