// Restarts the daemon and the engine of a node with ten tasks ten times each, then kills the node.
// Fails if a restart replaces a task, or if the failover is too slow. Needs an idle machine.
import { RestartScene } from "../test/e2e/skein/restarts.ts";

const TASKS = 10;
const ROUNDS = 10;
const FAILOVER_LIMIT_MS = 5_000;

await using scene = await RestartScene.up(TASKS);
for (let round = 1; round <= ROUNDS; round++) {
  await scene.restartWorker();
  console.log(`restart ${round} of skeind and dockerd: all ${TASKS} tasks kept`);
}
const elapsedMs = Math.round(await scene.killWorker());
console.log(
  `node killed: all tasks run elsewhere after ${elapsedMs} ms (limit ${FAILOVER_LIMIT_MS})`,
);
if (elapsedMs > FAILOVER_LIMIT_MS) process.exitCode = 1;
