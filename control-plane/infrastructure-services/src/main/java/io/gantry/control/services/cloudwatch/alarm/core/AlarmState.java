package io.gantry.control.services.cloudwatch.alarm.core;

/** The states of an alarm, under AWS's names. */
public enum AlarmState {
    OK,
    ALARM,
    INSUFFICIENT_DATA
}
