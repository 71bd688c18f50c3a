import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { imageStoreRoot } from "../../../src/worker/engine/disks/containerd-root.ts";
import { JsonView } from "../../../src/worker/engine/json-view.ts";

test("imageStoreRoot: reads containerd's top-level root, and only for its image store", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "skein-containerd-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "config.toml");
  const info = JsonView.parse('{"DriverStatus":[["driver-type","io.containerd.snapshotter.v1"]]}');
  const rootOf = (text: string): Promise<string | undefined> => {
    writeFileSync(path, text);
    return imageStoreRoot(info, path);
  };

  t.is(await imageStoreRoot(info, path), "/var/lib/containerd");
  t.is(await rootOf('disabled_plugins = ["cri"]\nroot = "/mnt/a b" # moved\n'), "/mnt/a b");
  t.is(await rootOf("version = 3\r\n  root='/mnt/c'\r\n"), "/mnt/c");
  t.is(await imageStoreRoot(JsonView.parse("{}"), path), undefined);
  t.is(await rootOf('#root = "/old"\n[plugins.x]\n  root = "/run/x"\n'), "/var/lib/containerd");
});
