//! Tests of the simulator through its traces. The nodes are puppets that do exactly what their operations say.

mod clocks;
mod disks;
mod draws;
mod loops;
mod model;
mod network;
mod processes;
mod puppet;
mod rules;
