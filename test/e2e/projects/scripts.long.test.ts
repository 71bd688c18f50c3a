import { ProjectFolder } from "./project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

/** As PID 1, `sleep` ignores SIGTERM. Only the image has a health check. */
const FILES = {
  Dockerfile: `FROM ${IMAGE}\nHEALTHCHECK --interval=1s CMD true\nCOPY job.sh /\nCMD ["sleep", "9999"]`,
  "job.sh": "trap exit TERM; sleep 9999 & wait",
  "compose.yaml": `services:
  web:
    build: .
    ports: ["80"]
    stop_grace_period: 1h
    volumes: [/cache, "data:/data"]
    deploy: { update_config: { monitor: 200ms }, placement: { constraints: [node.role==worker] } }
volumes: { data: {} }`,
};

rigTest("compose: the commands of scripts reach a container on another node", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  for (const [name, text] of Object.entries(FILES)) await folder.write(name, text);
  const warningOf = async (line: string): Promise<string> => (await folder.attempt(line)).stderr;
  await folder.run("skein compose --progress plain up");

  const port = Number(
    /^0\.0\.0\.0:(\d+)\n$/.exec(await folder.run("skein compose port web 80"))?.[1],
  );
  t.like(JSON.parse(await folder.run("skein compose ps --format json")), {
    Service: "web",
    State: "running",
    Health: "healthy",
    Publishers: [{ TargetPort: 80, PublishedPort: port }],
  });
  t.regex(await warningOf("skein compose cp Dockerfile web:/"), /not in a volume/);
  t.notRegex(await warningOf("skein compose cp Dockerfile web:/data"), /not in a volume/);

  await folder.run("skein compose kill");
  t.is((await folder.attempt("skein compose wait web")).code, 137);
  t.regex(
    await folder.run("skein compose rm -fv"),
    /^Removing service shop_web\nRemoving volume shop_web\.cache\.1\n$/,
  );
  await folder.run("skein compose up --no-build");
  t.is(await folder.run("skein compose exec web ls /data"), "Dockerfile\n");

  await folder.run("skein compose stop -t 0");
  await folder.run("skein compose run -d --no-build -e JOB=yes web sh /job.sh");
  t.regex(await folder.run("skein compose exec web env"), /JOB=yes/);
  await folder.run("skein compose down -t 0 --rmi local");
  t.is(await folder.run("skein image ls -q"), "");

  // The store has the only copy of an image that was pushed by hand.
  await folder.run(`docker tag ${IMAGE} shop-web`);
  await folder.run("skein image push shop-web");
  await folder.run("skein compose up --no-build --scale web=0");
  t.regex(await warningOf("skein compose -p shop down --rmi all"), /Keeping all images/);
  t.not(await folder.run("skein image ls -q"), "");
});
