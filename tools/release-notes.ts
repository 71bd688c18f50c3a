// Prints the changelog's section for a release: node build/tools/release-notes.js v0.5.0
import { readFileSync } from "node:fs";
import { SKEIN_VERSION } from "../src/base/version.ts";

const tag = process.argv[2] ?? "";
if (tag !== `v${SKEIN_VERSION}`)
  throw new Error(`The tag "${tag}" does not match the source: use v${SKEIN_VERSION}`);

const heading = `${SKEIN_VERSION}\n`;
const section = readFileSync("CHANGELOG.md", "utf8")
  .split(/^## /m)
  .find((each) => each.startsWith(heading));
if (section === undefined) throw new Error(`Add the section "## ${SKEIN_VERSION}" to CHANGELOG.md`);
console.log(section.slice(heading.length).trim());
