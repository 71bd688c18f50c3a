import test from "ava";
import { makeAnnotations } from "../../../src/model/generated/types.ts";
import { ControlService, EntryService } from "../../../src/wire/generated/services.ts";
import { ENTRY_JOB, storeEntryImage } from "../../support/entry.ts";
import { Machine, until } from "../machines.ts";
import { backUp, restore } from "./support.ts";

const statusOf = (machine: Machine) => machine.control(EntryService.GetStatus, {});

async function list(machine: Machine, address: string): Promise<void> {
  const annotations = makeAnnotations({ labels: { "skein.entry": address } });
  await machine.updateNode(machine.nodeId, { annotations });
  await until("it is listed", async () => (await statusOf(machine)).addresses[0] === address);
}

test("restore: a copy has no entry addresses until one of its nodes is labelled", async (t) => {
  const [original, copy] = (await Machine.boot(t, 2)) as [Machine, Machine];
  await original.init();
  await list(original, "203.0.113.1");
  await original.daemon.member!.manager!.store.update(storeEntryImage);
  await original.control(ControlService.CreateService, { spec: ENTRY_JOB });
  await until("the job runs", async () => (await original.tasks()).length > 0);

  await restore(copy, await backUp(original));

  const { addresses, nodes } = await statusOf(copy);
  t.deepEqual(addresses, []);
  t.regex(nodes[0]!.reason, /restored copy/);
  await list(copy, "203.0.113.2");
});
