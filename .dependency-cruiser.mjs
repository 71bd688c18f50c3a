import { CODEC, EDGE, FLOORS, ORDERED, PURE, SEAMS, SHELL } from "./layers.mjs";

const LAYERS = { ...PURE, ...SEAMS, ...CODEC, ...SHELL, ...EDGE };
const PACKAGES = ["npm", "npm-dev", "npm-peer", "npm-optional", "npm-no-pkg"];

/** Matches the files of a layer, and not those of a layer nested inside it. */
const filesOf = (layer) => {
  const nested = Object.keys(LAYERS).filter((other) => other.startsWith(`${layer}/`));
  const except = nested.map((other) => `(?!${other}[./])`).join("");
  return `^src/${except}${layer.replace("*", "[^/]+")}[./]`;
};

const floors = FLOORS.flatMap((folders, floor) =>
  folders.map((folder) => ({
    name: `floor:${folder}`,
    comment: `src/${folder} may import only lower floors, so that no folders form a circle. See layers.mjs.`,
    severity: "error",
    from: { path: `^src/${folder}/` },
    to: {
      path: "^src/",
      pathNot: [folder, ...FLOORS.slice(0, floor).flat()].map((each) => `^src/${each}/`),
    },
  })),
);

const orders = Object.entries(ORDERED).flatMap(([parent, names]) => {
  const folders = names.map((name) => `^src/${parent}/${name}/`);
  return [
    ...names.map((name, index) => ({
      name: `order:${parent}/${name}`,
      comment: `In src/${parent}, a folder may import only earlier ones: ${names.join(", ")}. See layers.mjs.`,
      severity: "error",
      from: { path: folders[index] },
      to: { path: `^src/${parent}/`, pathNot: folders.slice(0, index + 1) },
    })),
    {
      name: `unlisted-order:${parent}`,
      comment: `Every folder of src/${parent} has a place in layers.mjs.`,
      severity: "error",
      from: { path: `^src/${parent}/[^/]+/`, pathNot: folders },
      to: {},
    },
  ];
});

const layering = Object.entries(LAYERS)
  .filter(([, allowed]) => !allowed.includes("**"))
  .map(([layer, allowed]) => ({
    name: `layer:${layer}`,
    comment: `src/${layer} may import only itself and: ${allowed.join(", ")}. See layers.mjs.`,
    severity: "error",
    from: { path: filesOf(layer) },
    to: { path: "^src/", pathNot: [layer, ...allowed].map(filesOf) },
  }));

export default {
  forbidden: [
    ...floors,
    ...orders,
    ...layering,
    {
      name: "pure-stays-pure",
      comment:
        "A pure layer or a seam imports neither Node.js nor an npm package, not even for a type.",
      severity: "error",
      from: { path: [...Object.keys(PURE), ...Object.keys(SEAMS)].map(filesOf) },
      to: { dependencyTypes: ["core", "unknown", ...PACKAGES] },
    },
    {
      name: "io-at-the-edge",
      comment: "Only the layers in EDGE import Node.js; the others use a seam from src/system.",
      severity: "error",
      from: { path: "^src/", pathNot: Object.keys(EDGE).map(filesOf) },
      to: { dependencyTypes: ["core"] },
    },
    {
      name: "packages-at-the-edge",
      comment: "A package enters the program in one place: an EDGE layer or the codec.",
      severity: "error",
      from: { path: "^src/", pathNot: Object.keys({ ...EDGE, ...CODEC }).map(filesOf) },
      to: { dependencyTypes: PACKAGES },
    },
    {
      name: "unlisted-layer",
      comment: "Every folder of src/ has a row in layers.mjs. There is no src/utils.",
      severity: "error",
      from: { path: "^src/", pathNot: Object.keys(LAYERS).map(filesOf) },
      to: {},
    },
    {
      name: "unlisted-floor",
      comment: "Every top-level folder of src/, and every feature, has a floor in layers.mjs.",
      severity: "error",
      from: { path: "^src/", pathNot: FLOORS.flat().map((folder) => `^src/${folder}/`) },
      to: {},
    },
    { name: "no-cycles", severity: "error", from: {}, to: { circular: true } },
    { name: "no-dead-files", severity: "error", from: { orphan: true, path: "^src/" }, to: {} },
    {
      name: "src-never-imports-test",
      severity: "error",
      from: { path: "^src/" },
      to: { path: "^(test|tools|bench|compat)/" },
    },
  ],
  options: {
    tsConfig: { fileName: "tsconfig.json" },
    // Type-only imports count: a pure layer must not even name a shell's type.
    tsPreCompilationDeps: true,
    doNotFollow: { path: "node_modules" },
  },
};
