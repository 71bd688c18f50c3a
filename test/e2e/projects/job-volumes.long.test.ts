import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();
const sharedCluster = shareCluster({ hosts: 2 }, { managers: 1, nodes: 2 });

rigTest("up: a job's runs share its anonymous volume, also one that was per node", async (t) => {
  const cluster = await sharedCluster();
  const { rig } = cluster;
  await rig.host(2).docker("create", "--name", "counter", IMAGE);
  await rig
    .host(2)
    .docker("commit", "--change", "VOLUME /state", "counter", "rig.invalid/counter:1");
  const job = (path: string): string => `command: sh -c "echo >> ${path}/runs; wc -l ${path}/runs"`;
  const folder = await ProjectFolder.create(cluster.daemon(1), "counting");
  await folder.write(
    "compose.yaml",
    `services:
  own: { image: ${IMAGE}, ${job("/own")}, volumes: [/own], x-skein: { schedule: "off" } }
  split: { image: ${IMAGE}, ${job("/split")}, volumes: [/split], x-skein: { schedule: "off", volumes: any },
    deploy: { placement: { constraints: [node.hostname==h1] } } }
  unread: { image: rig.invalid/counter:1, ${job("/state")}, x-skein: { schedule: "off" },
    deploy: { placement: { constraints: [node.hostname!=h1] } } }
`,
  );
  const up = async (): Promise<string> => {
    const { code, stderr } = await folder.attempt("skein up");
    t.is(code, 0, stderr);
    return stderr;
  };
  const runAll = async (): Promise<void> => {
    for (const key of ["own", "split", "unread"]) await folder.run(`skein job run counting_${key}`);
  };

  t.regex(await up(), /cannot read rig.invalid\/counter:1, the image of job unread/);
  await runAll();
  await folder.replace("compose.yaml", "==h1", "==h2");
  t.regex(await up(), /the image of job unread keeps data in \/state/);
  await runAll();
  await folder.replace("compose.yaml", ", volumes: any", "");
  await folder.replace("compose.yaml", "node.hostname==h2", "");
  await folder.replace("compose.yaml", "counter:1,", "counter:1, volumes: [/state],");
  for (const line of (await up()).match(/skein volume choose .*/g)!) await folder.run(line);
  await folder.run(`${/skein volume forget \S+(?= +# on h2)/.exec(await up())![0]} --yes`);
  t.notRegex(await up(), /job (split|unread)/);
  await runAll();
  await runAll();

  for (const line of ["4 /own", "3 /split", "3 /state"])
    await until(`the logs contain ${line}`, async () =>
      (await folder.run("skein compose logs")).includes(line),
    );
  const homes = await folder.run("skein volume ls --format {{.Name}}={{.Home}}");
  t.is(homes.match(/^counting_\S+=h\d/gm)?.length, 3, homes);
  await folder.run("skein down -v");
  t.notRegex(await folder.run("skein volume ls"), /counting/);
});

rigTest("up: a global service reads a new volume, whose writer keeps its data", async (t) => {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), "shipping");
  await folder.write(
    "compose.yaml",
    `services:
  shipper: { image: ${IMAGE}, init: true, volumes: ["logs:/logs:ro"], deploy: { mode: global },
    command: sh -c "until cat /logs/*; do sleep 1; done; sleep 1d" }
  db: { image: ${IMAGE}, init: true }
  web: { image: ${IMAGE}, init: true, volumes: ["logs:/logs"], depends_on: [db],
    command: sh -c "echo started >> /logs/web; sleep 1d" }
volumes: { logs: {} }
`,
  );

  for (const line of ["up", "down", "up"]) await folder.run(`skein ${line}`);

  t.regex(await folder.run("skein compose exec -T web wc -l /logs/web"), /^2 /);
  t.regex(await folder.run("skein compose logs shipper"), /started/);
  await folder.run("skein down -v");
});
