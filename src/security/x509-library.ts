// The library needs this polyfill when it is evaluated.
import "reflect-metadata";

export * as library from "@peculiar/x509";
