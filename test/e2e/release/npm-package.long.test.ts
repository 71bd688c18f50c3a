import { join } from "node:path";
import { checkFirstService, commitsIn } from "./first-service.ts";
import { BUILD_TIMEOUT, FreshRoot } from "./fresh-root.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";

const rigTest = await rigTests();

const INSTALLED = "/usr/local/lib/node_modules/skein";

rigTest("npm pack: the file installs offline in a fresh root and runs a service", async (t) => {
  await using root = await FreshRoot.up();
  const { directory } = root.host;
  // Packs the existing build, which other tests are using.
  const file = await run(
    ["npm", "pack", "--loglevel=error", "--ignore-scripts", "--pack-destination", directory],
    BUILD_TIMEOUT,
  );
  await root.installNode();
  await root.sh(`npm install -g --offline ${join(directory, file)}`);
  await root.startUnit(`${INSTALLED}/deploy/skeind.service`);

  await checkFirstService(t, root);
  t.is(commitsIn(await root.sh("skein version")).length, 2);
  t.notRegex(await root.sh(`ls ${INSTALLED} ${INSTALLED}/build`), /test|tools|bench/);
  t.regex(await root.sh(`ls ${INSTALLED}/docs/start`), /tutorial\.md/);
  // Released modules and their dependencies stay importable.
  for (const module of ["node/run-daemon", "node/version"])
    await root.sh(`node ${INSTALLED}/build/src/${module}.js`);
});
