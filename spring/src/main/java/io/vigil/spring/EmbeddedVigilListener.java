package io.vigil.spring;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/** Tells the {@link TestDeployment} when each test begins and ends. */
final class EmbeddedVigilListener implements TestExecutionListener {
  @Override
  public void beforeTestMethod(TestContext test) {
    if (TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), EmbeddedVigil.class)) {
      TestDeployment deployment = test.getApplicationContext().getBean(TestDeployment.class);
      deployment.beforeTest();
      test.setAttribute(TestDeployment.BEAN, deployment);
    }
  }

  @Override
  public void afterTestMethod(TestContext test) {
    if (test.removeAttribute(TestDeployment.BEAN) instanceof TestDeployment deployment) {
      deployment.afterTest();
    }
  }
}
