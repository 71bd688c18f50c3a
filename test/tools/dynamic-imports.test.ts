import test from "ava";
import { build } from "esbuild";
import { checkDynamicImports } from "../../tools/release/daemon/dynamic-imports.ts";

async function check(contents: string): Promise<void> {
  const { metafile } = await build({
    stdin: { contents, resolveDir: ".", sourcefile: "main.js" },
    bundle: true,
    format: "esm",
    platform: "node",
    metafile: true,
    write: false,
  });
  checkDynamicImports(metafile);
}

test("checkDynamicImports: rejects import() of a CommonJS package", async (t) => {
  await t.throwsAsync(check('await import("tar-stream");'), {
    message: /^main\.js must not import\(\) the CommonJS module .*tar-stream/,
  });
});

test("checkDynamicImports: accepts a static import of it, and import() of an ES module", async (t) => {
  await t.notThrowsAsync(check('import "tar-stream"; await import("./src/base/errors.ts");'));
});
