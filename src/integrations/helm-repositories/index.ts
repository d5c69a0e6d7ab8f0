// Assembles the integration for chart repositories and OCI registries, with its section of the configuration.
import type { Section } from "../../core/config/settings.ts";
import type { AnySystem } from "../system/define.ts";
import { buildSection } from "../system/section.ts";
import { sectionSpec, system } from "./system.ts";

export const helmRepositories: AnySystem = system;

/** Anyone who chooses where charts come from chooses what an upgrade runs. */
export const helmRepositoriesSection: Section = buildSection(sectionSpec);
