import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

rigTest(
  "schedules: jobs of both CLIs run on time or on request, and keep their logs",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
    const manager = cluster.daemon(1);
    const docker = (...args: readonly string[]): Promise<string> =>
      run(["docker", "--host", `unix://${manager.socket}`, ...args]);
    const runsOf = (job: string): Promise<string> =>
      manager.must("job", "ls", "--format", "{{.Run}} {{.State}}", job);
    const create = ["service", "create", "--no-resolve-image", "--name"];

    // Without --detach: neither CLI waits for a run.
    await docker(
      ...[...create, "tick", "--mode", "replicated-job", "--label", "skein.schedule=off"],
      ...[IMAGE, "echo", "tick"],
    );
    await docker(
      ...["service", "update", "--no-resolve-image", "tick"],
      ...["--label-add", "skein.schedule=*/2 * * * * *"],
    );
    const created = await manager.must(
      ...[...create, "backup", "--schedule", "off", "--env", "CODE=3"],
      ...[IMAGE, "sh", "-c", "echo code $CODE; exit $CODE"],
    );
    t.regex(created, /job scheduled/);
    await until("the schedule has started a run", async () =>
      (await runsOf("tick")).includes("1 succeeded"),
    );
    await manager.must("service", "update", "--schedule", "off", "tick");
    t.regex(await manager.must("job", "logs", "--run", "1", "tick"), /\| tick/);

    const failed = await manager.skein("job", "run", "backup");
    t.regex(failed.stderr, /run 1 of backup failed: .*exit \(3\)/);
    await manager.must("service", "update", "--env-add", "CODE=0", "backup");
    t.regex((await manager.skein("job", "run", "--plan", "backup")).stdout, /backup.0 +start +h1/);
    t.regex(await manager.must("job", "run", "backup"), /run 2 of backup succeeded/);
    t.is((await runsOf("backup")).trim(), "2 succeeded\n1 failed");
    t.is((await manager.must("job", "logs", "--raw", "--run", "1", "backup")).trim(), "code 3");
    t.is((await manager.must("job", "logs", "--raw", "backup")).trim(), "code 0");

    const file = join(manager.host.directory, "compose.yaml");
    const report = { image: IMAGE, command: "true", "x-skein": { schedule: "0 0 29 2 *" } };
    writeFileSync(file, JSON.stringify({ name: "shop", services: { report } }));
    t.regex(await manager.must("up", "--file", file), /report +scheduled/);
    t.regex(await manager.must("job", "ls"), /shop_report +0 0 29 2 \* +UTC +in .* never/);
    t.is(await manager.must("up", "--file", file, "--force-recreate", "--plan"), "No changes.");

    const [stored] = /127\.0\.0\.1:2378\S+/.exec(await manager.must("image", "push", IMAGE))!;
    await manager.must(
      ...[...create, "dns", "--run-on", "entry"],
      ...[stored, "sh", "-c", "echo $SKEIN_ENTRY"],
    );
    const appliedBy = async (number: number): Promise<string> => {
      await until(`run ${number} has applied the list`, async () =>
        (await manager.must("entry")).includes(`dns has applied the list: run ${number} succ`),
      );
      return (await manager.must("job", "logs", "--raw", "dns")).trim();
    };
    t.is(await appliedBy(1), manager.host.address);
    await manager.must("node", "update", "--label-add", "skein.entry=192.0.2.1,2001:db8::1", "h1");
    t.is(await appliedBy(2), "192.0.2.1 2001:db8::1");
  },
);
