<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="solved_71_assignsubmission_file" tests="2" failures="0">
    <testcase classname="solved_71_assignsubmission_file" name="Level 1: One node (program, seed 1)" time="0.363"/>
    <testcase classname="solved_71_assignsubmission_file" name="Level 2: A ring (program, seed 1)" time="2.038"/>
  </testsuite>
  <testsuite name="starter_72_assignsubmission_file" tests="2" failures="2">
    <testcase classname="starter_72_assignsubmission_file" name="Level 1: One node (program, seed 1)" time="0.411">
      <failure message="64cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.">64cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.</failure>
    </testcase>
    <testcase classname="starter_72_assignsubmission_file" name="Level 2: A ring (program, seed 1)" time="0.476">
      <failure message="24cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.">24cf started 60 rounds ago and still reports no successor. It has no contact, so it must create the ring.</failure>
    </testcase>
  </testsuite>
</testsuites>
