// Ends with the usage of `.ci/run` on `--help` or a wrong argument, so that neither costs an install.
import { readArguments } from "../runner/arguments.ts";
import { planCi, usage } from "./plan.ts";

readArguments(planCi, usage);
