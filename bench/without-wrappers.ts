// Benchmarks and simulations run `src/` as the daemon does: without the wrappers of compat/README.md.
// Import this module first. Child processes inherit the variable.
process.env["SKEIN_SKIP_WRAPPERS"] = "1";
