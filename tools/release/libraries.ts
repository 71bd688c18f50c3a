/** Large packages that are bundled into their own CommonJS files, by path in `build/`. */
export const LIBRARIES = {
  "chunks/grpc": "@grpc/grpc-js",
  "chunks/pino": "pino",
  "chunks/tar": "tar-stream",
  "chunks/x509": "@peculiar/x509",
  "chunks/yaml": "yaml",
};
