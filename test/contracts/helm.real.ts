// Runs the contract of `helm rollback` against the real program.
import { after } from "node:test";
import { openRealHelm } from "../cluster/company/helm.ts";
import { helmContract } from "./helm.ts";

helmContract("The real helm", [(await openRealHelm({ after })).program]);
