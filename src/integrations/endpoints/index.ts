// Assembles the integration for HTTP endpoints that runbooks may call, with its verb `call`.
import type { AnySystem } from "../system/define.ts";
import { call } from "./call.ts";
import { system } from "./system.ts";

export const endpoints: AnySystem = { ...system, verbs: [call] };
