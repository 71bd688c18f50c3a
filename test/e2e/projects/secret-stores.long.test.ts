import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { Cluster } from "../skein/cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const PROJECT = `services:
  web:
    image: ${IMAGE}
    command: [sleep, "86400"]
    init: true
    restart: always
    secrets: [pw]
    environment: { V: "\${V:-1}" }
    deploy: { update_config: { monitor: 100ms } }
secrets:
  pw: { environment: PW }
`;
const SHOW = "skein compose exec -T web sh -c 'hostname; cat /run/secrets/pw' </dev/null";

rigTest("secrets: age supplies one, and its failure leaves the container alone", async (t) => {
  if (!(await onPath("age"))) await installPackages(["age"]);
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  const shown = async (): Promise<string> => {
    await folder.runShell(`${SHOW} > shown`);
    return folder.read("shown");
  };
  await folder.write("compose.yaml", PROJECT);
  await folder.runShell(`age-keygen -o key.txt && printf hunter2 | age -e -i key.txt > pw.age &&
    echo PW=hunter2 | age -e -i key.txt > env.age`);
  await folder.runShell("PW=$(age -d -i key.txt pw.age) skein up");
  const before = await shown();
  t.regex(before, /\nhunter2$/);
  const refusal = { message: /exit 1\n[^]*would empty the secret pw/ };

  await t.throwsAsync(folder.runShell("PW=$(age -d -i missing.txt pw.age) skein up"), refusal);
  await folder.replace("compose.yaml", "environment: PW", "file: pw.txt");
  await t.throwsAsync(folder.runShell("age -d -i missing.txt pw.age > pw.txt; skein up"), refusal);
  t.is(await shown(), before);

  await folder.write("compose.yaml", PROJECT);
  await folder.runShell("V=2 skein up --env-file <(age -d -i key.txt env.age)");
  await folder.runShell("skein rollback && skein ps && skein logs");
  t.regex(await shown(), /\nhunter2$/);
});
