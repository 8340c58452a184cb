<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Size limits only: formatting belongs to the formatter. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <module name="RegexpMultiline">
    <property name="format" value="^(?:/\*\*|(?:public|final|sealed|abstract|class|record|enum|interface) )(?:[^\n]*+\n){501}"/>
    <property name="message" value="The file has more than 500 lines after its imports. Split it by job."/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
      <property name="countEmpty" value="false"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="8"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="NestedIfDepth">
      <property name="max" value="3"/>
    </module>
  </module>
</module>
