<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="solved_71" tests="2" failures="0" time="2.676">
    <testcase classname="solved_71" name="Level 1: One node (program, seed 1)" time="0.413"/>
    <testcase classname="solved_71" name="Level 2: A ring (program, seed 1)" time="2.263"/>
  </testsuite>
  <testsuite name="starter_72" tests="2" failures="2" time="0.600">
    <testcase classname="starter_72" name="Level 1: One node (program, seed 1)" time="0.334">
      <failure message="64cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.">64cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.</failure>
    </testcase>
    <testcase classname="starter_72" name="Level 2: A ring (program, seed 1)" time="0.267">
      <failure message="24cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.">24cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.</failure>
    </testcase>
  </testsuite>
</testsuites>
