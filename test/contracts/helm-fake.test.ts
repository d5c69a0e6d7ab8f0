// Runs the contract of `helm rollback` against the fake program.
import { join } from "node:path";
import { helmContract } from "./helm.ts";

helmContract("The fake helm", [process.execPath, join(import.meta.dirname, "../support/fake-helm.ts")]);
