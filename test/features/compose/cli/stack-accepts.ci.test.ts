import test from "ava";
import { SwarmFixture } from "./swarm-fixture.ts";

test("stack deploy: accepts a rollback's failure action rollback, a repeated mount and a no-break space", async (t) => {
  await using swarm = await SwarmFixture.open();

  const { code, stderr } = await swarm.deploy(`services:
  web:
    image: a
    command: echo 10\u00A0km
    volumes: [/a:/a, /b:/b, {target: /a, source: /a, type: bind, read_only: false}]
    deploy: {rollback_config: {failure_action: rollback}}
`);

  t.deepEqual([code, stderr], [0, ""]);
  const { TaskTemplate: task, RollbackConfig: rollback } = await swarm.spec();
  t.deepEqual(task.ContainerSpec?.Args, ["echo", "10\u00A0km"]);
  t.deepEqual(
    task.ContainerSpec?.Mounts?.map(({ Target }) => Target),
    ["/a", "/b"],
  );
  t.is(rollback?.FailureAction, "rollback");
});

test("stack deploy: recommends skein up for the keys that it supports", async (t) => {
  await using swarm = await SwarmFixture.open();

  const { stderr } = await swarm.deploy(
    "services: {web: {image: a, links: [], uts: host, mem_limit: 1g}}",
  );

  t.regex(stderr, /links: is ignored: .*\. 'skein up' supports this key\n/);
  t.regex(stderr, /mem_limit: is not supported: .*\. 'skein up' supports this key\n/);
  t.regex(stderr, /uts: is ignored: [^']*\n/);
});
