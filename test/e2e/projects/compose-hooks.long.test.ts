import { ProjectFolder } from "./project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const FILE = `include: [keys/compose.yaml]
services:
  web:
    image: ${IMAGE}
    init: true
    command: sleep 999
    volumes: [data:/data]
    environment: [RELEASE=one]
    deploy: { update_config: { monitor: 200ms }, restart_policy: { delay: 100ms } }
    post_start:
      - command: sh -c 'echo start $$PWD $$KEY >>log; echo $$KEY; while [ -e hold ]; do sleep 0.1; done'
        working_dir: /data
        environment: ["KEY=hush{{"]
      - command: sh -c 'echo second $$KEY >>/data/log'
    pre_stop:
      - command: sh -c 'echo stop $$RELEASE >>/data/log; [ ! -e /data/fail ] || exit 4'
  reader:
    image: ${IMAGE}
    init: true
    command: sleep 999
    volumes: [data:/data]
    secrets: [key]
    deploy: { update_config: { monitor: 200ms } }
  broken:
    image: ${IMAGE}
    init: true
    command: sleep 999
    restart: "no"
    profiles: [broken]
    post_start: [{ command: "sh -c 'echo $$KEY; exit 3'", environment: [KEY=hush] }]
  missing: { extends: broken, post_start: !override [{ command: nowhere }] }
  other: { image: ${IMAGE}, env_file: gone.env, cpuset: "0" }
jobs:
  report: { image: ${IMAGE}, command: echo reported, triggers: { manual: true } }
  mail: { image: ${IMAGE}, command: "sh -c 'echo mailed; exit 5'", depends_on: [report] }
  archive: { image: ${IMAGE}, command: echo archived, depends_on: [mail] }
volumes: { data: }
`;
const STARTED = "start /data hush{{\nsecond\n";

rigTest("up: hooks run once in every task, and their failures are reported", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const daemon = cluster.daemon(1);
  const folder = await ProjectFolder.create(daemon, "hooks");
  await folder.write("compose.yaml", FILE);
  await folder.write("keys/compose.yaml", "secrets: { key: { environment: INCLUDED } }");
  await folder.write("keys/.env", "INCLUDED=value");
  const containerOf = async (name: string): Promise<string> =>
    (await folder.run(`docker ps -q -f label=com.docker.swarm.service.name=hooks_${name}`)).trim();
  await folder.run("skein up web reader report");
  const reader = `docker exec ${await containerOf("reader")}`;
  const takeLog = async (): Promise<string> => {
    const log = await folder.run(`${reader} cat /data/log`);
    await folder.run(`${reader} rm /data/log`);
    return log;
  };
  const until = (line: string): Promise<void> =>
    folder.runShell(`for i in $(seq 300); do ${line} && exit; sleep 0.2; done; exit 1`);
  const untilLogged = (word: string): Promise<void> =>
    until(
      `${reader.replace("docker", `docker -H unix://${daemon.host.socketPath}`)} grep -q ${word} /data/log`,
    );

  t.is(await folder.run(`${reader} cat /run/secrets/key`), "value");
  t.is(await takeLog(), STARTED);
  t.notRegex(await folder.run(`docker inspect ${await containerOf("web")}`), /hush/);

  // The daemon dies during the first hook of the task that replaces a crashed one.
  await folder.run(`${reader} touch /data/hold`);
  await folder.run(`docker kill ${await containerOf("web")}`);
  await untilLogged("start");
  await daemon.kill();
  await daemon.start();
  await folder.run(`${reader} rm /data/hold`);
  await untilLogged("second");
  await until("skein service ls | grep 'hooks_web.*1/1'");
  t.is(await takeLog(), STARTED);

  await folder.run(`${reader} touch /data/fail`);
  await folder.replace("compose.yaml", "RELEASE=one", "RELEASE=two");
  const update = await folder.attempt("skein up web");
  t.is(update.code, 0, update.stderr);
  t.regex(update.stderr, /hooks_web was stopped, although pre_stop hook 1 exited with code 4/);
  t.regex(await folder.run("skein explain hooks_web"), /pre_stop hook 1 exited with code 4/);
  t.is(await takeLog(), `stop one\n${STARTED}`);

  const broken = await folder.attempt("skein up broken");
  t.is(broken.code, 1);
  t.regex(broken.stderr, /post_start hook 1 exited with code 3/);
  const explained = await folder.run("skein explain hooks_broken");
  t.regex(explained, /post_start hook 1 exited with code 3/);
  t.notRegex(broken.stderr + explained + daemon.log(), /hush/);
  t.is(await containerOf("broken"), "");
  t.regex((await folder.attempt("skein up missing")).stderr, /hook 1 could not start.*nowhere/);

  t.regex(await folder.run("skein compose run -T report"), /reported/);
  const mail = await folder.attempt("skein compose run -T mail echo other");
  t.like(mail, { code: 0, stdout: "other\n" });
  t.regex(mail.stderr, /reported/);
  const archive = await folder.attempt("skein compose run -T archive");
  t.like(archive, { code: 5, stdout: "" });
  t.regex(archive.stderr, /reported[^]*mailed/);
  for (const line of ["skein compose stop web", "skein down web"]) {
    await folder.run("skein compose start web");
    const { code, stderr } = await folder.attempt(line);
    t.is(code, 0, stderr);
    t.regex(stderr, /hooks_web was stopped, although pre_stop hook 1 exited with code 4/);
  }
  t.is(await takeLog(), `stop two\n${STARTED}stop two\n`);
  await folder.run("skein down");
});
